/** The job that the manual of release 10 teaches, with its test. Users copied both. */
@NullMarked
package com.example.admit;

import org.jspecify.annotations.NullMarked;
