/** The variables of a process, such as `process.env`. */
export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;
