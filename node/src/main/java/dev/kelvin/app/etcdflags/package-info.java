/** Translates etcd's flags, variables and files into options. */
package dev.kelvin.app.etcdflags;
