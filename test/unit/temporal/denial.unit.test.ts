import { ServiceError } from '@temporalio/client';
import { expect, it } from 'vitest';
import { findDenialMessage } from '../../../temporal/connection-options.ts';

const status = (code: number) => Object.assign(new Error('x'), { code, details: 'its words', metadata: {} });
const atConnect = (code: number) => new ServiceError('Failed to connect to Temporal server', { cause: status(code) });

it.each([status(7), status(16), atConnect(7), atConnect(16)])(
  'a caller that is refused gets the reason: %#',
  (error) => {
    expect(findDenialMessage(error)).toBe('its words');
  },
);

it.each([status(14), atConnect(4), new Error('no deadline'), null])('an outage is no denial: %#', (error) => {
  expect(findDenialMessage(error)).toBeNull();
});
