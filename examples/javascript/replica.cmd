@node "%~dp0replica.cjs"
