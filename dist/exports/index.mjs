// The build replaces this file. If a package manager has skipped the build, the failed import tells the user so. A `throw`
// would come too late, because Node.js first checks that the names that a program imports exist.
import "Aspen was installed without its build. Install the tarball that 'npm pack --allow-git=all --ignore-scripts=false GIT_URL' writes";
