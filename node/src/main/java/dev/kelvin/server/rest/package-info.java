/**
 * The HTTP port: keys, watches, health, version, and etcd's JSON gateway. Responses are in JSON
 * unless a resource says otherwise. Start reading at {@link dev.kelvin.server.rest.KvResource}.
 */
package dev.kelvin.server.rest;
