import { extract, type Header } from 'tar-stream';
import type { ArchiveMember, Archives } from './port.ts';

export const tarArchives: Archives = {
  members(open) {
    const unpacked = extract();
    unpacked.on('entry', (header, content, next) => {
      // An entry fails only with the whole archive, which reports the error.
      content.on('error', () => {});
      const guarded = <T>(run: () => T): T | undefined => {
        try {
          return run();
        } catch (error) {
          next(error);
          return undefined;
        }
      };
      const take = guarded(() => open(memberOf(header)));
      if (take === undefined) return;
      if (take === null) {
        content.resume().once('end', next);
        return;
      }
      const parts: Buffer[] = [];
      content
        .on('data', (part: Buffer) => parts.push(part))
        .once('end', () => {
          if (guarded(() => take(Buffer.concat(parts)) ?? true)) next();
        });
    });
    return unpacked;
  },
};

function memberOf({ name, type, size = 0 }: Header): ArchiveMember {
  return { path: name, type: type ?? 'unknown', bytes: size };
}
