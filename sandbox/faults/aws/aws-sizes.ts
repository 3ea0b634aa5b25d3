import { frontAdmin } from '../../aws/parts.ts';
import type { Fault } from '../fault.ts';
import { numberOf } from './aws-rule.ts';

export const fault: Fault = {
  name: 'aws-sizes',
  summary: 'makes snapshots, copies and new volumes take time by their nominal size, with slow first reads',
  parameters: [
    { name: 'speed', summary: 'how many times faster than AWS', default: '60' },
    { name: 'percent', summary: 'the progress that pending snapshots show, such as 0 or 99', default: 'rising' },
  ],

  async break(sandbox, parameters) {
    const dataSpeed = numberOf(parameters, 'speed');
    const pendingPercent = parameters.percent === 'rising' ? null : numberOf(parameters, 'percent');
    await frontAdmin(sandbox.context).setTiming({ dataSpeed, pendingPercent });
    return `data moves ${dataSpeed} times as fast as on AWS`;
  },

  async heal(sandbox) {
    await frontAdmin(sandbox.context).setTiming({ dataSpeed: 0, pendingPercent: null });
    return 'new snapshots and volumes are quick at any size';
  },
};
