/** Formats messages briefly, with the fields that determine what their receiver does. */
import type { MessageFormattersOf, SimulatedLab, TimelineEntry, WireMessage } from 'faultlab';
import { describeOutcome, type Exchange, exchangeEntry } from '../../kit/exchanges.ts';
import type { ReplicatedKvContract } from '../checks/types.ts';
import type {
  AppendArgs,
  AppendReply,
  FenceArgs,
  FenceReply,
  GetReply,
  InstallArgs,
  LogPosition,
  PutArgs,
  PutReply,
  ReadArgs,
  View,
} from '../contract.ts';

export const formatPosition = ({ index, epoch }: LogPosition) => `${index}/e${epoch}`;

/** Combines a formatter for the request with one for the reply. */
const rpcFormatter =
  <Args, Reply>(request: (args: Args) => string, reply: (reply: Reply) => string) =>
  ({ kind, body }: { kind: 'request'; body: Args } | { kind: 'reply'; body: Reply }): string =>
    kind === 'request' ? request(body) : reply(body);

const formatAppendReply = ({ ok, epoch, agreed }: AppendReply) =>
  ok ? `e${epoch} ok` : `e${epoch} refused, agreed ${formatPosition(agreed)}`;

const formatReadReply = (reply: GetReply | { readonly ok: false; readonly error: string }) =>
  reply.ok ? `${JSON.stringify(reply.value)}, version ${reply.version}` : reply.error;

export const messageFormatters: MessageFormattersOf<ReplicatedKvContract> = {
  /** `e2 prev 5/e2 +1 commit 4` */
  append: rpcFormatter(
    ({ epoch, prev, entries, commit }: AppendArgs) =>
      `e${epoch} prev ${formatPosition(prev)} +${entries.length} commit ${commit}`,
    formatAppendReply,
  ),
  install: rpcFormatter(
    ({ epoch, snapshot }: InstallArgs) => `e${epoch} all up to ${formatPosition(snapshot)}`,
    formatAppendReply,
  ),
  fence: rpcFormatter(
    ({ epoch }: FenceArgs) => `e${epoch}`,
    ({ ok, last }: FenceReply) => `${ok ? 'promised' : 'refused'}, last ${formatPosition(last)}`,
  ),
  put: rpcFormatter(
    (args: PutArgs) => `${args.key} ${JSON.stringify(args.value)}`,
    (reply: PutReply) => (reply.ok ? `ok, version ${reply.version}` : reply.error),
  ),
  get: rpcFormatter(({ key }: { key: string }) => key, formatReadReply),
  read: rpcFormatter(
    ({ key, version }: ReadArgs) => `${key} from version ${version} on`,
    formatReadReply,
  ),
  view: rpcFormatter(
    ({ epoch }: { epoch: number }) => `serves in e${epoch}`,
    ({ epoch, primary }: View) => `e${epoch}, primary ${primary}`,
  ),
};

/** `n4 → n3 append (e2 prev 5/e2 +1 commit 4) ⇒ e2 ok` */
export function messageEntry(exchange: Exchange): TimelineEntry {
  const { method, args } = exchange;
  const formatters: NonNullable<SimulatedLab['messageFormatters']> = messageFormatters;
  const format = (kind: WireMessage['kind'], body: unknown) =>
    formatters[method]?.({ kind, body } as WireMessage) ?? '…';
  const outcome = describeOutcome(exchange, (body) => format('reply', body));
  return exchangeEntry(exchange, `${method} (${format('request', args)})`, outcome);
}
