import { frontAdmin } from '../../aws/parts.ts';
import type { Fault } from '../fault.ts';
import { numberOf } from './aws-rule.ts';

export const fault: Fault = {
  name: 'aws-slow-snapshots',
  summary: 'keeps new EBS snapshots and copies pending for hours, with rising progress',
  parameters: [{ name: 'minutes', summary: 'duration of each snapshot', default: '180' }],

  async break(sandbox, parameters) {
    const minutes = numberOf(parameters, 'minutes');
    await frontAdmin(sandbox.context).slowSnapshots(minutes * 60_000);
    return `new snapshots take ${minutes} min`;
  },

  async heal(sandbox) {
    await frontAdmin(sandbox.context).finishSnapshots();
    return 'pending snapshots are completed, and new ones are quick';
  },
};
