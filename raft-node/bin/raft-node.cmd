@echo off
rem Runs raft-node.jar with the same arguments.
rem
rem   JAVA_HOME            the Java to run; the one on the path by default
rem   RAFT_NODE_JAVA_OPTS  further options for it, such as -Xmx1g, which raft-client does not get
rem   JAVA_OPTS            further options for both programs, which win over those
setlocal
set "RAFTJAR=%~dp0raft-node.jar"
if not exist "%RAFTJAR%" set "RAFTJAR=%~dp0..\lib\raft-node.jar"
if not exist "%RAFTJAR%" set "RAFTJAR=%~dp0..\target\raft-node.jar"
if not exist "%RAFTJAR%" goto nojar
set "RAFTJAVA=java"
if defined JAVA_HOME set "RAFTJAVA=%JAVA_HOME%\bin\java.exe"
"%RAFTJAVA%" -XX:+ExitOnOutOfMemoryError -XX:InlineSmallCode=500 -XX:FreqInlineSize=100 %RAFT_NODE_JAVA_OPTS% %JAVA_OPTS% -jar "%RAFTJAR%" %*
exit /b %ERRORLEVEL%

:nojar
echo raft-node: there is no raft-node.jar in "%~dp0" or "%~dp0..\target"; build it: mvn "-Dmaven.test.skip" package 1>&2
exit /b 2
