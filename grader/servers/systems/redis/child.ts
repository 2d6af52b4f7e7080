/** The process of a submission that imports `faultlab/redis`. */
import { host } from '../../harness/drill/remote.ts';
import * as api from './api.ts';
import { world } from './world.ts';

host({ api, ClientError: api.RedisError, world });
