package com.example.cancellation;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "pages")
class Page {
  @Id int number;
}
