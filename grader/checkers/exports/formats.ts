/** What the rest of Faultlab may use to read recorded histories. */

export { readEdnForm } from '../formats/edn.ts';
export { parseJson } from '../formats/json.ts';
export { HistoryError } from '../formats/parser.ts';
export { HistoryReader, readHistory } from '../formats/read.ts';
export type { Annotation, RawOperation, Recording } from '../formats/recording.ts';
export { readTransactions, transactionCompactor } from '../formats/transactions.ts';
