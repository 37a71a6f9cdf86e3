/**
 * Describes what a request asks for, whichever protocol has brought it. Rights, the request log and
 * the estimate of a request's cost all read this description.
 */
package dev.kelvin.request;
