import { connect } from 'node:net';
import { Acceptance } from '../postgres/wire.ts';

/** What a server is asked once it has taken the connection, and what its first answer means. */
interface Question {
  readonly text: string;
  judge(answer: string): Acceptance;
}

/** Whether the server on that port of this machine takes connections; with a question, whether it is ready to work. */
export function acceptanceOf(port: number, question?: Question): Promise<Acceptance> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    const end = (acceptance: Acceptance) => {
      socket.destroy();
      resolve(acceptance);
    };
    socket.setTimeout(3_000, () => end(Acceptance.rejecting));
    socket.once('error', () => end(Acceptance.absent));
    // A socket that the other side has closed has no error, and no time-out any more.
    socket.once('close', () => end(Acceptance.absent));
    socket.once('connect', () => (question === undefined ? end(Acceptance.accepting) : socket.write(question.text)));
    socket.once('data', (answer) => question !== undefined && end(question.judge(answer.toString())));
  });
}
