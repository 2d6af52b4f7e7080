/**
 * Drives this machine's Firefox and WebKitGTK. Playwright drives only its own builds of them, so
 * Puppeteer takes the first, and the second gets three commands of WebDriver.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { execa } from 'execa';
import { launch } from 'puppeteer-core';
import { expect, onTestFinished, test, vi } from 'vitest';

const WAIT_MS = 200_000;

export interface Tab {
  goto(url: string): Promise<unknown>;
  /** Awaits the value of an expression, which must be plain data. */
  evaluate(expression: string): Promise<unknown>;
}

/**
 * Opens an empty tab until the test ends.
 * @param ownServer the test's server on 127.0.0.1, which gets all that the browser would send elsewhere
 */
type OpenTab = (ownServer: string) => Promise<Tab>;

const FIREFOX = [
  process.env.FIREFOX ?? '',
  '/usr/bin/firefox-esr',
  '/usr/bin/firefox',
  '/Applications/Firefox.app/Contents/MacOS/firefox',
].find(existsSync);

/** From `apt-get install webkit2gtk-driver xvfb xauth`. */
const WEBKIT_DRIVER = ['/usr/bin/WebKitWebDriver'].find(existsSync);

/** Defines a test for each browser. The gate has time only for Chromium, so both are deep. */
export function testInOtherBrowsers(claim: string, run: (open: OpenTab) => Promise<void>): void {
  const options = { tags: ['long', 'deep'], timeout: 900_000 };
  test.skipIf(!FIREFOX)(`Firefox: ${claim}`, options, () => run(openFirefox));
  test.skipIf(!WEBKIT_DRIVER)(`WebKit: ${claim}`, options, () => run(openWebKit));
}

/** Waits until an element that matches `selector` has `text` in it. */
export async function waitFor(tab: Tab, selector: string, text = ''): Promise<void> {
  const texts = `[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.textContent)`;
  await expect
    .poll(() => tab.evaluate(texts), { timeout: WAIT_MS, interval: 200 })
    .toContainEqual(expect.stringContaining(text));
}

export async function click(tab: Tab, selector: string, text: string): Promise<void> {
  await waitFor(tab, selector, text);
  await tab.evaluate(`[...document.querySelectorAll(${JSON.stringify(selector)})]
    .find((each) => each.textContent.includes(${JSON.stringify(text)})).click()`);
}

const openFirefox: OpenTab = async (ownServer) => {
  const port = Number(new URL(ownServer).port);
  const browser = await launch({
    browser: 'firefox',
    timeout: WAIT_MS,
    defaultViewport: { width: 1400, height: 860 },
    executablePath: FIREFOX,
    extraPrefsFirefox: {
      'network.dns.disabled': true,
      'network.proxy.type': 1,
      'network.proxy.http': '127.0.0.1',
      'network.proxy.http_port': port,
      'network.proxy.ssl': '127.0.0.1',
      'network.proxy.ssl_port': port,
      'network.proxy.failover_direct': false,
    },
  });
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(WAIT_MS);
  return page;
};

async function freePort(): Promise<number> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

const openWebKit: OpenTab = async () => {
  const port = await freePort();
  const args = ['-a', '-s', '-screen 0 1400x900x24', `${WEBKIT_DRIVER}`, `--port=${port}`];
  const driver = execa('xvfb-run', args, { detached: true, reject: false, stdio: 'ignore' });
  onTestFinished(() => void process.kill(-(driver.pid as number)));
  const post = async (path: string, body: object) => {
    const request = { method: 'POST', body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${port}/session${path}`, request);
    const { value } = (await response.json()) as { value: Record<string, string> };
    if (!response.ok) throw new Error(value.message);
    return value;
  };
  const capabilities = { alwaysMatch: { timeouts: { script: WAIT_MS } } };
  const { sessionId } = await vi.waitFor(() => post('', { capabilities }), WAIT_MS);
  await post(`/${sessionId}/window/rect`, { width: 1400, height: 860 });
  return {
    goto: (url) => post(`/${sessionId}/url`, { url }),
    evaluate: (expression) =>
      post(`/${sessionId}/execute/sync`, { script: `return (${expression})`, args: [] }),
  };
};
