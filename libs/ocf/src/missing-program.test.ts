import { expect, test } from "vitest";
import { missingProgram } from "./missing-program.ts";

test.each([
  ["Setup problem: couldn't find command: fuser", { name: "fuser", package: "psmisc" }],
  [
    "Setup problem: couldn't find command: /bin/ping",
    { name: "/bin/ping", package: "iputils-ping" },
  ],
  ["pvfs2-server is not installed", { name: "pvfs2-server", package: null }],
  // Messages from Debian's exportfs, nginx, apache and redis agents
  ["exportfs: required binary not installed", { name: "exportfs", package: "nfs-kernel-server" }],
  [
    "nginx binary not found! Please verify you've installed it",
    { name: "nginx", package: "nginx" },
  ],
  ["apache httpd program not found", { name: "httpd", package: "apache2" }],
  [
    "ERROR: validate: /usr/bin/redis-server does not exist or is not executable",
    { name: "/usr/bin/redis-server", package: "redis-server" },
  ],
  // the path may be on a shared disk that another node has mounted
  ["/srv/shared/db does not exist or is not executable", null],
  ["Setup problem: couldn't find command: crm_master", null], // the executor provides crm_master
  ["the configuration is not installed", null],
  ["couldn't find command: $(reboot)", null],
  ["", null],
])("%j", (reason, want) => expect(missingProgram(reason)).toEqual(want));
