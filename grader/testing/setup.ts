/**
 * Runs before any test. esbuild starts its process, again and again, in the folder in which it was first imported.
 * That must not be one that a test has changed into, and removes at its end.
 */
import 'esbuild';
