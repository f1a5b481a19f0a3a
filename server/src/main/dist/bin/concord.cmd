@echo off
rem Starts a Concord server, or administers a cluster; see concord --help.
setlocal EnableExtensions DisableDelayedExpansion

set "_lib=%~dp0..\lib"
if not exist "%_lib%\*.jar" goto noJars

for %%j in (java.exe) do set "_java=%%~$PATH:j"
if not defined JAVA_HOME goto checkJava
set "_java=%JAVA_HOME:"=%\bin\java.exe"
:checkJava
if not defined _java goto noJava
if not exist "%_java%" goto noJava

rem Short commands exit before the optimizing JIT compiler pays off.
set "_jit=-XX:TieredStopAtLevel=1"
for %%c in (server bench backup restore export import) do if "%~1"=="%%c" set "_jit="

rem A GC pause as long as an election timeout costs the leadership.
set "_gc="
if "%~1"=="server" set "_gc=-XX:MaxGCPauseMillis=50 -XX:+UnlockExperimentalVMOptions -XX:G1NewSizePercent=1 -XX:G1MixedGCCountTarget=32"

rem The server's manifest names this release's jars, which so precede those of a release that it was copied over.
"%_java%" --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED %_jit% %_gc% %CONCORD_JAVA_OPTS% -cp "%_lib%\concord-server-0.8.0.jar;%_lib%\*" io.concordcache.server.Main %*
exit /b %ERRORLEVEL%

:noJars
>&2 echo concord: no jars in "%_lib%"; add the bin directory to PATH instead of copying concord.cmd
exit /b 1

:noJava
>&2 echo concord: no Java found; install JDK 25 or newer, or set JAVA_HOME
exit /b 1
