import type { SandboxContext } from '../../context.ts';
import { kastenPart } from '../../kasten/kasten-part.ts';
import type { Fault } from '../fault.ts';

function partOf({ state }: SandboxContext) {
  if (!state.read().extras?.includes('kasten'))
    throw new Error('this sandbox has no K10: npm run sandbox -- up --with kasten');
  return kastenPart('prod');
}

export const fault: Fault = {
  name: 'kasten-down',
  summary: 'ends the stand-in of Kasten K10; its API groups stay registered, and answer 503',
  parameters: [],

  async break({ context }) {
    await partOf(context).stop(context);
    return 'K10 is down';
  },

  async heal({ context }) {
    await partOf(context).start(context);
    return 'K10 runs';
  },
};
