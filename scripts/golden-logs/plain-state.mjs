/**
 * Converts the replicated state of any release to JSON data, without caches, source positions and
 * human-readable messages.
 */
export function plainState({ index: _cache, localMarks: _local, cib, ...replica }) {
  const text = JSON.stringify({ ...replica, cib: cib.root }, (key, value) => {
    if (key === "place" || key === "message") return undefined;
    if (value instanceof Map) return Object.fromEntries(value);
    return value instanceof Set ? [...value] : value;
  });
  return JSON.parse(text);
}
