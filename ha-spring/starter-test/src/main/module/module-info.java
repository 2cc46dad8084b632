/**
 * Keeps this jar out of an application's modules. It shares a package with the starter, which modules must not do, and
 * "mvn dependency:copy-dependencies" copies it to the module path in spite of the scope test. The JVM loads all jars
 * there that have no descriptor, but this one only if a module requires it.
 */
module dev.handover.spring.test {}
