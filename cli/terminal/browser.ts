/** Shows a page in the user's browser. */
import { spawn } from 'node:child_process';

/**
 * Opens the file with the desktop's default program. Errors are ignored, because the caller also
 * prints the path.
 */
export function openInBrowser(file: string): void {
  const commands: Partial<Record<NodeJS.Platform, string[]>> = {
    darwin: ['open', file],
    // `cmd /c start` would treat & as a command separator.
    win32: ['rundll32', 'url.dll,FileProtocolHandler', file],
  };
  const [command = '', ...args] = commands[process.platform] ?? ['xdg-open', file];
  spawn(command, args, { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref();
}
