/** The page's entry point: logs in, then shows the console. Read next: shell.tsx. */
import { type VNode, render } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { SessionInfo } from "../src/model/responses.ts";
import { Loading } from "./components/states.tsx";
import { LoginPage } from "./pages/login.tsx";
import { Shell } from "./shell.tsx";
import { type ApiError, post, read } from "./state/api.ts";
import { replaceRoute, useRoute } from "./state/route.ts";

type Login = { readonly session: SessionInfo } | { readonly notice: string | null };

/** A login link often opens in another tab than the one that asked for it. */
const ASKED_PAGE = "asked-page";

render(<App />, document.getElementById("app")!);

function App(): VNode {
  const { path, query } = useRoute();
  const [page, argument] = path;
  const ticket = page === "login" ? argument : undefined;
  const [login, setLogin] = useState<Login | null>(null);
  useEffect(() => {
    if (ticket === undefined && login !== null) return;
    setLogin(null);
    void logIn(ticket).then((result) => {
      setLogin(result);
      if (ticket === undefined) return;
      const asked = query["next"] ?? localStorage.getItem(ASKED_PAGE);
      localStorage.removeItem(ASKED_PAGE);
      replaceRoute(asked !== null && /^#\/(?!login)/.test(asked) ? asked : "#/");
    });
  }, [ticket]);
  useEffect(() => {
    if (login !== null && "notice" in login && ticket === undefined)
      localStorage.setItem(ASKED_PAGE, location.hash);
  });
  if (login === null)
    return (
      <main class="login">
        <Loading what="the console" />
      </main>
    );
  if ("notice" in login) return <LoginPage notice={login.notice} />;
  return <Shell session={login.session} onLoggedOut={(notice) => setLogin({ notice })} />;
}

/** A used link still opens the console in a browser that is already logged in. */
async function logIn(ticket: string | undefined): Promise<Login> {
  let refusal: string | null = null;
  if (ticket !== undefined)
    await post("login", { ticket }).catch((error: ApiError) => (refusal = error.message));
  return read("session").then(
    (session) => ({ session }),
    (error: ApiError) => ({ notice: error.status === 401 ? refusal : error.message }),
  );
}
