/** The process of a submission that imports `faultlab/redis-cluster`. */
import { host } from '../../harness/drill/remote.ts';
import { world } from '../redis/world.ts';
import * as api from './api.ts';

host({ api, ClientError: api.RedisError, world });
