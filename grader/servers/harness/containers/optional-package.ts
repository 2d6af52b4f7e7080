/**
 * Awaits the import of a module that needs an optional package. Testcontainers has more
 * dependencies than all of Faultlab, so only those who use containers install it.
 * @throws {Error} with the command that installs the package
 */
export function requirePackage<T>(name: string, importing: Promise<T>): Promise<T> {
  return importing.catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new Error(`the package ${name} is not installed: npm install ${name}`);
  });
}
