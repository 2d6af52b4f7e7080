/** How the user invoked the CLI (`npx lab` or `lab`), so that suggested commands can be pasted. */
export const commandName = () => (process.env.npm_command === 'exec' ? 'npx lab' : 'lab');
