/** Steering through the server of `lab open`, which keeps the session warm. */
import type { SteeringBackend } from '../../steering.ts';
import { request } from './backend.ts';

const post = async (lab: string, name: string, body: object) =>
  (await request(`labs/${lab}/steering/${name}`, body)).json();

export const localSteering: SteeringBackend = {
  start: ({ lab, ...program }, options) => post(lab, 'start', { ...program, ...options }),
  play: ({ lab, ...program }, script) => post(lab, 'play', { ...program, script }),
  save: (lab, scenario) => post(lab, 'save', scenario),
};
