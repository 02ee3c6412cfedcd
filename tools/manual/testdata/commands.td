commands
----
steno: A program
  -h,--help  = 
steno run: Run; it's [quick]: mostly
  -h,--help  = 
  --store DIR =  required
  --level info|error = info
  --wait NUMBER = 3
  -c,--command TEXT =  repeated
  --quiet  = 
steno node: The nodes
  -h,--help  = 
steno node ls: List them
  -h,--help  = 
steno backup: Take a backup
  -h,--help  = 
  --to TEXT = 
steno backup ls: List backups
  -h,--help  = 
steno completion: A script for a shell
  SHELL bash|fish = 
  -h,--help  = 
