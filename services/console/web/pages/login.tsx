import type { VNode } from "preact";
import { Notice } from "../components/states.tsx";
import { Command } from "../components/text.tsx";

export function LoginPage({ notice }: { notice: string | null }): VNode {
  return (
    <main class="login">
      <span class="brand">Quorate</span>
      <h1>Log in from a terminal</h1>
      {notice && <Notice tone="warning" title="Not logged in" messages={[notice]} />}
      <p>Run this command on a node, or on a machine that is logged in to the cluster:</p>
      <Command line="quorate console login" />
      <p class="muted">It prints a link that works once, and opens the console with your role.</p>
    </main>
  );
}
