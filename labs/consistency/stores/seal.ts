/**
 * The stores and the experiments are one bundle, so the files of a submission are loaded on the
 * nodes of a store, too. This file is loaded before them, and keeps them from changing the programs
 * of these nodes.
 */
import { StoreClient, StoreNode } from './programs.ts';

Object.freeze(StoreNode.prototype);
Object.freeze(StoreClient.prototype);

export const stores = Object.freeze({ n: StoreNode, c: StoreClient });
