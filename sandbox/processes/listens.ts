import { connect } from 'node:net';

/** True when something accepts connections on that port of 127.0.0.1. */
export function listens(port: number | undefined): Promise<boolean> {
  if (port === undefined) return Promise.resolve(false);
  return new Promise((resolve) => {
    // A closed port refuses at once. A short timer can expire first on a busy machine.
    const socket = connect({ host: '127.0.0.1', port, timeout: 10_000 });
    const end = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('connect', () => end(true));
    socket.once('timeout', () => end(false));
    socket.once('error', () => end(false));
  });
}
