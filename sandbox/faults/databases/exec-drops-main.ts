/** Hands connections on to another port of this machine, and cuts each after a while: `exec-drops-main.ts <port> <to> <milliseconds>`. */
import { connect, createServer } from 'node:net';

const [port, to, after] = process.argv.slice(2).map(Number);
if (!port || !to || after === undefined) throw new Error('usage: exec-drops-main.ts <port> <to> <milliseconds>');

createServer((socket) => {
  const other = connect(to, '127.0.0.1');
  const cut = () => {
    socket.destroy();
    other.destroy();
  };
  socket.on('error', cut).on('close', cut).pipe(other);
  other.on('error', cut).on('close', cut).pipe(socket);
  setTimeout(cut, after);
}).listen(port, '127.0.0.1');
