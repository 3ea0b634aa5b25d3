import { z } from 'zod';
import { hostAndPort } from '../../contracts/name-schemas.ts';
import { text } from './names.ts';

export const drillsSchema = z.strictObject({
  outOfReach: z
    .array(hostAndPort)
    .max(50, 'at most 50 addresses')
    .default([])
    .describe(
      'What no drill of this cluster’s loss may reach, such as a production database or a payment service, as host:port. Its API server is always among it.',
    ),
  probeImage: text
    .optional()
    .describe(
      'Image with a shell and `nc`, for drills in this cluster and for pods that mount a restored copy; default: busybox of Docker Hub.',
    ),
});
