/**
 * Runs before any test. esbuild always starts its process in the working directory of its first
 * import, which must not be a temporary folder that a test later removes.
 */
import 'esbuild';
