/** Environment variables, in the shape of `process.env`. */
export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;
