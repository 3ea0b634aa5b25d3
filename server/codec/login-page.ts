export type LoginState = 'asked' | 'wrong' | 'waiting' | 'in';

const loginMessages: Readonly<Record<LoginState, string>> = {
  asked: 'Enter the codec server’s token to let the Temporal UI in this browser decrypt recoveries.',
  wrong: 'Wrong token. Use the token in the codec server’s --token-file.',
  waiting: 'Too many failed logins from this address. Try again in up to 15 minutes.',
  in:
    'You are logged in. If the Temporal UI still shows encrypted payloads, open its codec settings (the glasses icon at the top ' +
    'right): choose “Use my browser setting and ignore Cluster-level setting”, enter the address of this page without /login as the endpoint, ' +
    'and enable “include cross-origin credentials”. A UI server with TEMPORAL_CODEC_INCLUDE_CREDENTIALS=true needs none of this.',
};

/** The page has no scripts and echoes nothing from the request. */
export function loginPage(state: LoginState): string {
  const form =
    state === 'in'
      ? ''
      : `<form method="post" action="/login">
<label>Token <input type="password" name="token" autocomplete="off" required autofocus></label>
<button>Log in</button>
</form>`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Rekindle codec server</title>
<style>body{font:1rem/1.5 system-ui;margin:4rem auto;max-width:34rem;padding:0 1rem}input{font:inherit;width:100%}</style>
<h1>Rekindle codec server</h1>
<p>${loginMessages[state]}</p>
${form}
</html>
`;
}
