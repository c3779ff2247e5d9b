import { expect, test } from "vitest";
import { isSecretName, maskValue, parameterSecrets } from "./secrets.ts";

test.each(
  `passwd password ipmi_passwd Admin-Password community replication_user_password snmp_priv_passwd
  api_key apiKey token pw bindpw db_pw dbpass pwd ssh_pass key routing_key credentials secretAccessKey
  passwd_script client_secret password2`.split(/\s+/),
)("%s is a secret name", (name) => expect(isSecretName(name)).toBe(true));

test.each(
  `ip keyfile identity_file passwordless pcmk_host_map monkey bypass password_file token_timeout
  passive ping login target-role`.split(/\s+/),
)("%s is not a secret name", (name) => expect(isSecretName(name)).toBe(false));

test.each([
  ["dsn", "postgres://app:s3cret@db/main", "postgres://app:********@db/main"],
  ["dsn", "redis://:s3cret@db", "redis://:********@db"],
  ["dsn", "host=db password=s3cret user=app", "host=db password=******** user=app"],
  ["dsn", "host=db password='s3cret'", "host=db password=********"],
  ["options", "user=app,pass=s3cret,ro", "user=app,pass=********,ro"],
  ["url", "https://h/status?token=s3cret&x=1", "https://h/status?token=********&x=1"],
  ["url", "https://s3cret@git.example/repo", "https://********@git.example/repo"],
  ["args", "-u app --password s3cret -v", "-u app --password ******** -v"],
  ["args", "--password=s3cret", "--password=********"],
  ["run_opts", "-e DB_PASSWORD=s3cret", "-e DB_PASSWORD=********"],
  ["webhook", "https://chat.example/s3cret", "https://chat.example/********"],
  ["pw", "s3cret", "********"],
])("%s=%s is masked", (name, value, text) => {
  expect(maskValue(name, value)).toEqual({ text, secrets: ["s3cret"] });
  expect(maskValue(name, text).text).toBe(text);
});

test("a URL password may contain @ and /", () => {
  expect(maskValue("dsn", "mysql://app:a@b/c@db/main").text).toBe("mysql://app:********@db/main");
});

test.each([
  "http://localhost:8080/server-status",
  "http://host:8080/users/@me",
  "ssh://git@host/repo",
  "node1:1;node2:2",
  "rw,noatime,uid=5",
  "--password-file /etc/pw",
])("%s contains no secret", (value) => {
  expect(maskValue("x", value)).toEqual({ text: value, secrets: [] });
});

test("a long value is scanned in linear time", () => {
  for (const value of ["a".repeat(500_000), "://a:".repeat(50_000), "a=".repeat(100_000)])
    expect(maskValue("x", value).text).toBe(value);
});

test("the secrets of parameters are sorted by length", () => {
  const parameters = { pw: "abc", dsn: "db://u:abcdef@h", licence: "abcd", ip: "10.0.0.1" };
  const contextOf = (name: string) => ({ isPrivate: name === "licence" });
  expect(parameterSecrets(parameters, contextOf)).toEqual(["abcdef", "abcd", "abc"]);
});
