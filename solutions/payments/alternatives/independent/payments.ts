/**
 * Exactly once without random keys and without a set of them, by slots as in NFSv4.1 sessions. A
 * payment takes a free slot of its shop and the next number of that slot, and keeps the slot until
 * the bank has answered. So the numbers of a slot reach the ledger in order, and the bank needs
 * only the slot's last entry: a number up to that one is a copy. The bank keeps nothing in memory.
 * The shop does not wait for a timeout: it sends copies at growing intervals, and the first reply
 * to any of them ends the payment.
 */
import { BANK, type Ledger, type Payment, type Shop } from '../../contract.ts';

const INITIAL_BACKOFF_MS = 300;
const BACKOFF_MS_MAX = 2000;

interface Slot {
  readonly name: string;
  /** The number of the slot's latest payment. Shops do not crash, so memory is enough. */
  seq: number;
  busy: boolean;
}

const slotsByShop = new WeakMap<Shop, Slot[]>();

/** Runs on a shop. Resolves once the customer has been charged. Calls may overlap. */
export async function pay(shop: Shop, payment: Payment): Promise<void> {
  const slot = takeSlot(shop);
  const request = { ...payment, key: `${slot.name}#${++slot.seq}` };
  await sendHedged(() => shop.call(BANK, 'charge', request));
  slot.busy = false;
}

function takeSlot(shop: Shop): Slot {
  const slots = slotsByShop.get(shop) ?? [];
  slotsByShop.set(shop, slots);
  let slot = slots.find(({ busy }) => !busy);
  if (slot === undefined) {
    slot = { name: `${shop.id}/${slots.length}`, seq: 0, busy: false };
    slots.push(slot);
  }
  slot.busy = true;
  return slot;
}

/** Sends copies until one of them is answered. */
function sendHedged(send: () => Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const onReply = () => {
      clearTimeout(timer);
      resolve();
    };
    const attempt = (pauseMs: number) => {
      send().then(onReply, () => {}); // after a timeout, later copies are under way
      timer = setTimeout(() => attempt(Math.min(4 * pauseMs, BACKOFF_MS_MAX)), pauseMs);
    };
    attempt(INITIAL_BACKOFF_MS);
  });
}

/** Runs on the bank, for one request at a time. */
export async function charge(ledger: Ledger, payment: Payment): Promise<void> {
  const { slot, seq } = parseKey(payment);
  const last = ledger.entries.findLast((entry) => parseKey(entry).slot === slot);
  if (last !== undefined && seq <= parseKey(last).seq) return;
  await ledger.append(payment);
}

function parseKey({ key = '' }: Payment) {
  const [slot, seq] = key.split('#');
  return { slot, seq: Number(seq) };
}
