import { served } from './served.ts';

const form = (fields: Readonly<Record<string, string>>) => new URLSearchParams(fields).toString();
const typed = { 'content-type': 'application/x-www-form-urlencoded' };

/** A browser without a script: it keeps the cookie, and sends the forms of the pages that it saw. `next`: where the login leads. */
export function browserOf(over: Parameters<typeof served>[0] = {}, next = '/') {
  const api = served(over);
  let cookie = '';
  const take = (answer: Awaited<ReturnType<typeof api.server.inject>>) => {
    const given = answer.headers['set-cookie'];
    if (typeof given === 'string') cookie = given.split(';')[0] ?? '';
    return answer;
  };
  const open = async (url: string, headers = {}) =>
    take(await api.server.inject({ url, headers: { cookie, ...headers } }));
  const send = async (url: string, fields: Readonly<Record<string, string>>, headers = {}) =>
    take(
      await api.server.inject({
        method: 'POST',
        url,
        payload: form(fields),
        headers: { cookie, ...typed, ...headers },
      }),
    );
  const csrf = async () => /name="csrf" value="([^"]+)"/.exec((await open('/start')).body)?.[1] ?? '';
  return {
    ...api,
    open,
    send,
    csrf,
    logIn: (token: string) => send('/login', { token, next }),
    cookie: () => cookie,
  };
}
