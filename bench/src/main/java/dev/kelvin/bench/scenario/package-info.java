/** What the comparison with etcd measures. */
package dev.kelvin.bench.scenario;
