// The build replaces this file. If a package manager has skipped the build, the error tells the user so.
throw new Error(
  "Aspen was installed without its build. Install the tarball that 'npm pack --allow-git=all --ignore-scripts=false GIT_URL' writes",
);
