/**
 * Awaits the import of a module that needs Testcontainers. That has more dependencies than all of
 * Faultlab, so only those who use containers install it.
 * @throws {Error} with the command that installs it
 */
export function requirePackage<T>(importing: Promise<T>): Promise<T> {
  return importing.catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new Error(
      'Testcontainers is not installed: npm install --no-save testcontainers @testcontainers/postgresql',
    );
  });
}
