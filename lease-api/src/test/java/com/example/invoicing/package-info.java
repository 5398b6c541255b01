/** The consumer of docs/tasks.md, and the unit test that an application would give it. */
@NullMarked
package com.example.invoicing;

import org.jspecify.annotations.NullMarked;
