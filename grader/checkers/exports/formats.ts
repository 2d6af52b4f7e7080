/** What the rest of Faultlab may use to read recorded histories. */

export { readEdnForm } from '../formats/edn.ts';
export { parseJson } from '../formats/json.ts';
export { HistoryError } from '../formats/parser.ts';
export { HistoryReader, readHistory } from '../formats/read.ts';
export { type Recording, type RawOperation, type Annotation } from '../formats/recording.ts';
export { transactionCompactor, readTransactions } from '../formats/transactions.ts';
