/**
 * The bash and zsh completion scripts. Each script calls `quorate __complete`, which prints one
 * candidate per line, so a new command needs no change to the scripts. The special candidate
 * `:files` makes the shell complete file names.
 */

export const SHELLS = ["bash", "zsh"] as const;
export type Shell = (typeof SHELLS)[number];

/**
 * The first line of each completion script. It identifies an installed script as written by
 * Quorate.
 */
export const SCRIPT_TITLE = "# Completion of quorate";

const BASH = `${SCRIPT_TITLE} for bash: source <(quorate completion bash)
_quorate() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do
    if [ "$line" = :files ]; then
      compopt -o default
    else
      COMPREPLY+=("$line")
    fi
  done < <("\${COMP_WORDS[0]}" __complete bash "\${COMP_LINE:0:COMP_POINT}" "$COMP_WORDBREAKS" 2>/dev/null </dev/null)
  if [ "\${#COMPREPLY[@]}" -eq 1 ] && [[ \${COMPREPLY[0]} == *= ]]; then
    compopt -o nospace
  fi
}
complete -F _quorate quorate
`;

const ZSH = `#compdef quorate
${SCRIPT_TITLE} for zsh: source <(quorate completion zsh)
_quorate() {
  local line value
  local -a values shown pairs shown_pairs
  while IFS= read -r line; do
    value=\${line%%$'\\t'*}
    if [[ $value == :files ]]; then
      _files
    elif [[ $value == *= ]]; then
      pairs+=("$value")
      shown_pairs+=("\${line/$'\\t'/  -- }")
    else
      values+=("$value")
      shown+=("\${line/$'\\t'/  -- }")
    fi
  done < <("\${words[1]}" __complete zsh "\${(j: :)words[1,CURRENT-1]} $PREFIX" 2>/dev/null </dev/null)
  (( \${#values} )) && compadd -Q -l -d shown -a values
  (( \${#pairs} )) && compadd -Q -l -S '' -d shown_pairs -a pairs
  return 0
}
if [[ $funcstack[1] == _quorate ]]; then
  _quorate "$@"
else
  compdef _quorate quorate
fi
`;

export const SCRIPTS: Readonly<Record<Shell, string>> = { bash: BASH, zsh: ZSH };
