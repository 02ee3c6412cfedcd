bash
----
# Completion of steno for bash, made by `steno completion bash`.
_steno() {
  local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} command=steno i
  local how=()
  # bash takes --flag=value for three words.
  if [[ $word == = ]]; then
    word=
  elif [[ $before == = ]]; then
    before=${COMP_WORDS[COMP_CWORD - 2]}
  fi
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$command ${COMP_WORDS[i]}" in
      'steno run' | 'steno node' | 'steno node ls' | 'steno backup' | 'steno backup ls' | 'steno completion')
        command+=" ${COMP_WORDS[i]}" ;;
    esac
  done
  case "$command $before" in
    'steno run --store') how=(-d) ;;
    'steno run --level') how=(-W 'info error') ;;
    'steno run --wait') how=(-W '') ;;
    'steno run -c' | 'steno run --command') how=(-W '') ;;
    'steno backup --to') how=(-W '') ;;
  esac
  if ((${#how[@]} == 0)); then
    case $command in
      'steno') how=(-W 'run node backup completion -h --help') ;;
      'steno run') how=(-W '-h --help --store --level --wait -c --command --quiet') ;;
      'steno node') how=(-W 'ls -h --help') ;;
      'steno node ls') how=(-W '-h --help') ;;
      'steno backup') how=(-W 'ls -h --help --to') ;;
      'steno backup ls') how=(-W '-h --help') ;;
      'steno completion') how=(-W 'bash fish -h --help') ;;
    esac
  fi
  [[ ${how[0]} == -W ]] || compopt -o filenames 2>/dev/null
  mapfile -t COMPREPLY < <(compgen "${how[@]}" -- "$word")
}
complete -F _steno steno
