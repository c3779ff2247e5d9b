/** Formats a string as a YAML scalar. */

/** Words that some YAML version parses as a boolean, null or number. */
const RESERVED = /^(?:true|false|null|yes|no|on|off|y|n|nan|inf)$/i;

/**
 * Quotes the text unless YAML is sure to parse it as a string. For example, the node name `10`
 * needs quotes.
 */
export function yamlScalar(text: string): string {
  const isPlain = /^[A-Za-z/][\w./-]*(?::[\w.-]+)*$/.test(text) && !RESERVED.test(text);
  return isPlain || /^\d+(?:\.\d+){3}$/.test(text) ? text : JSON.stringify(text);
}
