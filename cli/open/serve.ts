/** Serves the application for the workspace until the student presses Ctrl-C. */
import { hrefOf, type Route } from '../../grader/app/routes.ts';
import { keepWorkersReady } from '../../grader/runners/simulation/process-host.ts';
import { openInBrowser } from '../terminal/browser.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { findWorkspace } from '../workspace/workspace.ts';
import { createApi } from './api.ts';
import { buildStaticFiles } from './files.ts';
import { startServer } from './server.ts';

const PORT_MAX = 65_535;

export interface ServeOptions {
  /** The page to begin with. */
  readonly route: Route;
  /** @default any free port */
  readonly port?: number | undefined;
  /** Whether to start a browser, if a user is at the terminal. */
  readonly open: boolean;
}

/** Returns the exit code. */
export async function serveApp(ui: Ui, { route, port = 0, open }: ServeOptions): Promise<number> {
  if (port > PORT_MAX)
    throw new UsageError({
      problem: `--port got ${port}`,
      advice: `give a port from 1 to ${PORT_MAX}`,
    });
  using _workers = keepWorkersReady();
  const api = createApi(ui, findWorkspace());
  const server = await startServer({ port, api, files: await buildStaticFiles() });
  const url = server.url + hrefOf(route);
  const shutdownSignal = new Promise((resolve) => {
    process.once('SIGINT', resolve);
    process.once('SIGTERM', resolve);
  });
  ui.out(
    'Faultlab is at',
    `  ${ui.style.colours.cyan(url)}`,
    'Only this machine reaches it. The address is its key: do not share it.',
    'Ctrl-C ends the server.',
  );
  if (open && ui.interactive) openInBrowser(url);
  await shutdownSignal;
  await server.close();
  return 0;
}
