zsh
----
#compdef steno
# Completion of steno for zsh, made by `steno completion zsh`.
_steno() {
  local command=steno word
  local -a commands flags
  for word in "${(@)words[2,CURRENT-1]}"; do
    case "$command $word" in
      ('steno run'|'steno node'|'steno node ls'|'steno backup'|'steno backup ls'|'steno completion')
        command+=" $word" ;;
    esac
  done
  case $command in
    'steno')
      commands=(
        'run:Run; it'\''s \[quick\]\: mostly'
        'node:The nodes'
        'backup:Take a backup'
        'completion:A script for a shell')
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]') ;;
    'steno run')
      commands=()
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]'
        '--store=[Directory of the data]:DIR:_files -/'
        '--level=[How much to say]:info|error:(info error)'
        '--wait=[How long, in seconds]:NUMBER: '
        '*-c+[.Run C\:\\x; may be repeated]:TEXT: '
        '*--command=[.Run C\:\\x; may be repeated]:TEXT: '
        '--quiet[Say nothing]') ;;
    'steno node')
      commands=(
        'ls:List them')
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]') ;;
    'steno node ls')
      commands=()
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]') ;;
    'steno backup')
      commands=(
        'ls:List backups')
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]'
        '--to=[Where to write it]:TEXT: ') ;;
    'steno backup ls')
      commands=()
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]') ;;
    'steno completion')
      commands=( 'bash' 'fish')
      flags=(
        '-h[Print this help message and exit]'
        '--help[Print this help message and exit]') ;;
  esac
  if ((${#commands})) && [[ $PREFIX != -* ]]; then
    _describe command commands
  else
    _arguments "${flags[@]}" '*: : '
  fi
}
if [[ ${funcstack[1]} == _steno ]]; then
  _steno "$@"
else
  compdef _steno steno
fi
