import { frontAdmin } from '../../aws/parts.ts';
import type { Fault } from '../fault.ts';

export const fault: Fault = {
  name: 'aws-deleted-volumes-denied',
  summary: 'answers UnauthorizedOperation instead of "not found" where a policy needs the tags of a deleted volume',
  parameters: [],

  async break(sandbox) {
    await frontAdmin(sandbox.context).denyOnceDeleted('*');
    return 'the CSI driver may not attach, detach or delete a deleted volume';
  },

  async heal(sandbox) {
    await frontAdmin(sandbox.context).setStandingFaults({ deniedOnceDeleted: [] });
    return 'EC2 answers InvalidVolume.NotFound for a deleted volume';
  },
};
