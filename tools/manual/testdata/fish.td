fish
----
# Completion of steno for fish, made by `steno completion fish`.
function __steno_in --description 'Whether the cursor is in this command of steno'
    set -l command steno
    for word in (commandline -opc)[2..]
        switch "$command $word"
            case 'steno run' 'steno node' 'steno node ls' 'steno backup' 'steno backup ls' 'steno completion'
                set command "$command $word"
        end
    end
    test "$command" = "$argv"
end
complete -c steno -f
complete -c steno -n '__steno_in steno' -a run -d 'Run; it\'s [quick]: mostly'
complete -c steno -n '__steno_in steno' -a node -d 'The nodes'
complete -c steno -n '__steno_in steno' -a backup -d 'Take a backup'
complete -c steno -n '__steno_in steno' -a completion -d 'A script for a shell'
complete -c steno -n '__steno_in steno' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno run' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno run' -l store -r -a '(__fish_complete_directories)' -d 'Directory of the data'
complete -c steno -n '__steno_in steno run' -l level -r -a 'info error' -d 'How much to say'
complete -c steno -n '__steno_in steno run' -l wait -r -d 'How long, in seconds'
complete -c steno -n '__steno_in steno run' -s c -l command -r -d '.Run C:\\x; may be repeated'
complete -c steno -n '__steno_in steno run' -l quiet -d 'Say nothing'
complete -c steno -n '__steno_in steno node' -a ls -d 'List them'
complete -c steno -n '__steno_in steno node' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno node ls' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno backup' -a ls -d 'List backups'
complete -c steno -n '__steno_in steno backup' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno backup' -l to -r -d 'Where to write it'
complete -c steno -n '__steno_in steno backup ls' -s h -l help -d 'Print this help message and exit'
complete -c steno -n '__steno_in steno completion' -a 'bash fish'
complete -c steno -n '__steno_in steno completion' -s h -l help -d 'Print this help message and exit'
