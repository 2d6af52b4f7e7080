/** Messages in a few words: the fields that decide what their receiver does. */
import type { SimulatedLab, TimelineEntry, WireMessage } from 'faultlab';
import { type Exchange, outcomeWords, toldExchange } from '../kit/exchanges.ts';
import type {
  AppendArgs,
  AppendReply,
  FenceArgs,
  FenceReply,
  GetReply,
  InstallArgs,
  Place,
  PutArgs,
  PutReply,
  ReadArgs,
  View,
} from './contract.ts';

export const place = ({ index, epoch }: Place) => `${index}/e${epoch}`;

/** One tells the request, the other the reply. */
const both =
  <Args, Reply>(request: (args: Args) => string, reply: (reply: Reply) => string) =>
  ({ kind, body }: WireMessage): string =>
    kind === 'request' ? request(body as Args) : reply(body as Reply);

const taken = ({ ok, epoch, agreed }: AppendReply) =>
  ok ? `e${epoch} ok` : `e${epoch} refused, agreed ${place(agreed)}`;

const value = (reply: GetReply | { readonly ok: false; readonly error: string }) =>
  reply.ok ? `${JSON.stringify(reply.value)}, version ${reply.version}` : reply.error;

export const messageFormatters: NonNullable<SimulatedLab['messageFormatters']> = {
  /** `e2 prev 5/e2 +1 commit 4` */
  append: both(
    ({ epoch, prev, entries, commit }: AppendArgs) =>
      `e${epoch} prev ${place(prev)} +${entries.length} commit ${commit}`,
    taken,
  ),
  install: both(
    ({ epoch, snapshot }: InstallArgs) => `e${epoch} all up to ${place(snapshot)}`,
    taken,
  ),
  fence: both(
    ({ epoch }: FenceArgs) => `e${epoch}`,
    ({ ok, last }: FenceReply) => `${ok ? 'promised' : 'refused'}, last ${place(last)}`,
  ),
  put: both(
    (args: PutArgs) => `${args.key} ${JSON.stringify(args.value)}`,
    (reply: PutReply) => (reply.ok ? `ok, version ${reply.version}` : reply.error),
  ),
  get: both(({ key }: { key: string }) => key, value),
  read: both(({ key, version }: ReadArgs) => `${key} from version ${version} on`, value),
  view: both(
    ({ epoch }: { epoch: number }) => `serves in e${epoch}`,
    ({ epoch, primary }: View) => `e${epoch}, primary ${primary}`,
  ),
};

/** `n4 → n3 append (e2 prev 5/e2 +1 commit 4) ⇒ e2 ok` */
export function toldCopy(exchange: Exchange): TimelineEntry {
  const { method, args } = exchange;
  const words = (kind: WireMessage['kind'], body: unknown) =>
    messageFormatters[method]?.({ kind, body } as WireMessage) ?? '…';
  const outcome = outcomeWords(exchange, (body) => words('reply', body));
  return toldExchange(exchange, `${method} (${words('request', args)})`, outcome);
}
