/** The IPC messages between the grader and the process of a store member. */
import type { Address } from '../machines/machine.ts';

export type ToMember =
  | {
      readonly type: 'listen';
      readonly id: string;
      readonly port: number;
      /** The factor by which the member's clock is slowed. */
      readonly slowdown: number;
    }
  | {
      readonly type: 'boot';
      readonly code: string;
      readonly folder: string;
      /** The address at which this member reaches each member, including itself. */
      readonly addresses: Readonly<Record<string, Address>>;
    }
  | {
      readonly type: 'do';
      readonly id: number;
      readonly op: StoreOp;
      readonly args: readonly string[];
      readonly withinMs: number;
    };

export type FromMember =
  | { readonly type: 'listening' }
  | { readonly type: 'booted' }
  /** `value` is absent when no answer came in time. */
  | { readonly type: 'done'; readonly id: number; readonly value?: unknown }
  | { readonly type: 'crashed'; readonly text: string; readonly stack: string };

export const STORE_OPS = ['get', 'put', 'cas'] as const;
export type StoreOp = (typeof STORE_OPS)[number];
