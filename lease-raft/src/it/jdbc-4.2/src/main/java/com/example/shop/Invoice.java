package com.example.shop;

record Invoice(int part, long seq) {}
