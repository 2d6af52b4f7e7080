/** What the labs and `--engine tlc` need for a check, beyond the public `index.ts`. */

export { checkWith, samplingNotes } from '../check.ts';
export { asTlaError } from '../errors.ts';
export { loadModelWithNotes, requireCurrentTranslations } from '../pluscal/load.ts';
export { CODES, MessageReader, parseMessages, type TlcMessage } from '../tlc/messages.ts';
export { summaryOf } from '../tlc/summary.ts';
