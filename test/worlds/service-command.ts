import { commands } from '../../client/cli/commands.ts';

const worksWithoutTemporal = [
  'run',
  'recover',
  'undo',
  'cleanup',
  'init',
  'rbac',
  'doctor',
  'config',
  'runbook',
  'host-files',
];
const others = Object.keys(commands).filter((name) => !worksWithoutTemporal.includes(name));

/** Matches a command that needs a Temporal service. */
export const serviceCommand = new RegExp(`\\brekindle (?:${others.join('|')})\\b`);
