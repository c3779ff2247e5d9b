/**
 * Converts the replicated state of any release to JSON data, without caches, source positions,
 * human-readable messages, and what replicas do not compare.
 */
export function plainState({ index: _cache, localMarks: _local, notes: _notes, cib, ...replica }) {
  const text = JSON.stringify({ ...replica, cib: cib.root }, (key, value) => {
    if (key === "place" || key === "message") return undefined;
    if (value instanceof Map) return Object.fromEntries(value);
    return value instanceof Set ? [...value] : value;
  });
  return JSON.parse(text);
}
