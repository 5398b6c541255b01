/** The Spring example of docs/jobs.md, outside the quick start's component scan. */
@NullMarked
package com.example.reports;

import org.jspecify.annotations.NullMarked;
